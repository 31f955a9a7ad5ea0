package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.TokenAdmin;
import io.moldau.admin.TokenAdmin.Issued;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-delegation-tokens}. */
@Command(description = "Creates, renews, expires and describes delegation tokens, with the options of Kafka's tool.")
public final class KafkaDelegationTokens extends KafkaCommand {
    private static final String ROW = "%n%-15s %-30s %-15s %-15s %-25s %-15s %-15s %-15s%n";
    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm").withZone(ZoneId.systemDefault());

    @Option(names = "--create", description = "Create a token")
    private boolean create;

    @Option(names = "--renew", description = "Renew a token")
    private boolean renew;

    @Option(names = "--expire", description = "End a token, now or later")
    private boolean expire;

    @Option(names = "--describe", description = "List tokens with their HMACs")
    private boolean describe;

    @Option(
            names = "--owner-principal",
            paramLabel = "<User:name>",
            description = "Whose token to create, or whose tokens to list")
    private List<String> owners = new ArrayList<>();

    @Option(
            names = "--renewer-principal",
            paramLabel = "<User:name>",
            description = "May renew the new token; repeatable")
    private List<String> renewers = new ArrayList<>();

    @Option(
            names = "--max-life-time-period",
            paramLabel = "<ms>",
            description = "Lifetime of the new token; -1 for the longest")
    private @Nullable Long lifetimeMs;

    @Option(names = "--renew-time-period", paramLabel = "<ms>", description = "From now; -1 for the broker's default")
    private @Nullable Long renewMs;

    @Option(names = "--expiry-time-period", paramLabel = "<ms>", description = "From now; -1 for at once")
    private @Nullable Long expiryMs;

    @Option(names = "--hmac", paramLabel = "<base64>", description = "HMAC of the token to renew or expire")
    private @Nullable String hmac;

    /** A command that writes to {@code console}. */
    public KafkaDelegationTokens(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        checkOptions();
        PrintStream out = console.out();
        if (create) {
            create(admin.tokens(), out);
        } else if (renew) {
            setExpiry("renew", required(renewMs, "[renew-time-period]"), admin.tokens()::renew, out);
        } else if (expire) {
            setExpiry("expire", required(expiryMs, "[expiry-time-period]"), admin.tokens()::expire, out);
        } else {
            describe(admin.tokens(), out);
        }
        return 0;
    }

    private void checkOptions() {
        if (Collections.frequency(List.of(create, renew, expire, describe), true) != 1) {
            throw new Failure("give one of --create, --renew, --expire and --describe");
        }
        refuse(hmac != null && !renew && !expire, "--hmac");
        refuse(!owners.isEmpty() && !create && !describe, "--owner-principal");
        refuse(!renewers.isEmpty() && renew, "--renewer-principal");
        refuse(lifetimeMs != null && !create, "--max-life-time-period");
        refuse(renewMs != null && !renew, "--renew-time-period");
        refuse(expiryMs != null && !expire, "--expiry-time-period");
    }

    private static void refuse(boolean misplaced, String option) {
        if (misplaced) {
            throw new Failure(option + " does not go with this action");
        }
    }

    private void create(TokenAdmin tokens, PrintStream out) {
        long periodMs = required(lifetimeMs, "[max-life-time-period]");
        out.println("Calling create token operation with renewers :" + principals(renewers)
                + " , max-life-time-period :" + periodMs);
        Issued issued = Futures.await(
                tokens.create(owners.isEmpty() ? null : principals(owners).get(0), principals(renewers), periodMs));
        out.println("Created delegation token with tokenId : " + issued.token().id());
        print(List.of(issued), out);
    }

    private void setExpiry(
            String action, long periodMs, BiFunction<byte[], Long, CompletableFuture<Long>> call, PrintStream out) {
        String text = required(hmac, "[hmac]");
        out.println("Calling " + action + " token operation with hmac :" + text + " , " + action + "-time-period :"
                + periodMs);
        byte[] secret;
        try {
            secret = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new Failure("--hmac is not Base64", e);
        }
        out.print("Completed " + action + " operation. New expiry date : "
                + minute(Futures.await(call.apply(secret, periodMs))));
    }

    /** Without owners, the tool of Kafka 3.9 lists no token; this one lists all that the client may describe. */
    private void describe(TokenAdmin tokens, PrintStream out) {
        out.println("Calling describe token operation for "
                + (owners.isEmpty() ? "current user." : "owners: " + principals(owners)));
        List<Issued> found = Futures.await(tokens.describe(principals(owners)));
        out.print("Total number of tokens : " + found.size());
        print(found, out);
    }

    private static List<Principal> principals(List<String> texts) {
        try {
            return texts.stream().map(String::trim).map(Principal::parse).toList();
        } catch (IllegalArgumentException e) {
            throw new Failure(String.valueOf(e.getMessage()), e);
        }
    }

    private static void print(List<Issued> tokens, PrintStream out) {
        out.printf(ROW, "TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE");
        for (Issued issued : tokens) {
            DelegationToken token = issued.token();
            out.printf(
                    ROW,
                    token.id(),
                    Base64.getEncoder().encodeToString(issued.hmac()),
                    Untrusted.visible(token.owner().toString()),
                    Untrusted.visible(token.requester().toString()),
                    Untrusted.visible(token.renewers().toString()),
                    minute(token.issuedMs()),
                    minute(token.expiryMs()),
                    minute(token.maxMs()));
        }
    }

    private static String minute(long wallMs) {
        return MINUTE.format(Instant.ofEpochMilli(wallMs));
    }
}
