package io.moldau.cli.remote;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code moldau remote own}. */
@Command(
        description = {
            "Makes this cluster the writer of its bucket, after the alarm bucket-contested, bucket-unknown or cluster-moved.",
            "Never run it on a copy that shares the bucket with its original: give the copy another moldau.remote.url first.",
            "It takes up to 25 s, in which a second writer that still runs objects."
        })
public final class RemoteOwn extends AdminCommand {
    @Option(
            names = "--from-backup",
            description =
                    "No copy has run: this cluster has come back from a backup, and continues where the bucket ends. Without it, records that the bucket has beyond a leader's log are set aside")
    private boolean fromBackup;

    /** A command that writes to {@code console}. */
    public RemoteOwn(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        console.out()
                .println(
                        Futures.await(admin.remote().own(fromBackup))
                                ? "This cluster writes the bucket now. After a contest its leaders compare the bucket's segments with their logs, and set aside those that differ."
                                : "The bucket is not contested; nothing has changed.");
    }
}
