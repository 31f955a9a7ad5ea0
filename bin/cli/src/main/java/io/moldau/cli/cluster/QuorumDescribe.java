package io.moldau.cli.cluster;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.QuorumDescription;
import io.moldau.admin.QuorumDescription.Replica;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Listing;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau quorum status}. */
@Command(description = "Shows the leader of the quorum, and how far each voter and observer has copied its log.")
public final class QuorumDescribe extends AdminCommand {
    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public QuorumDescribe(Console console, AdminFactory admins) {
        super(console, admins);
    }

    /**
     * Asks for the quorum.
     *
     * @throws Failure if the cluster has none
     */
    public static QuorumDescription require(Admin admin) {
        return Futures.await(admin.metadataStore().quorum())
                .orElseThrow(() -> new Failure(
                        "the cluster keeps its metadata in ZooKeeper; moldau migrate --to quorum moves it"));
    }

    @Override
    protected void run(Admin admin, Console console) {
        QuorumDescription quorum = require(admin);
        Listing members = new Listing("broker", "role", "answers", "lag", "address");
        for (Replica each : quorum.replicas()) {
            members.row(
                    each.id(),
                    quorum.role(each).toLowerCase(Locale.ROOT),
                    quorum.answers(each),
                    quorum.lag(each),
                    each.endpoints());
        }
        if (format.format() == Format.JSON) {
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("leader", quorum.leader().id());
            document.put("term", quorum.term());
            document.put("committed", quorum.highWatermark());
            document.put("spare_voters", quorum.spareVoters());
            document.put("members", members.maps());
            Json.print(document, console.out());
        } else {
            console.out()
                    .println("Leader " + quorum.leader().id() + " in term " + quorum.term() + ", "
                            + quorum.highWatermark() + " entries committed; " + quorum.spareVoters() + " more of "
                            + quorum.voters().size() + " voters may fail");
            members.print(Format.TEXT, console.out());
        }
    }
}
