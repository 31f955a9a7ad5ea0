package io.moldau.admin;

import io.moldau.protocol.message.DescribeRulesResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The rules and invariants of a cluster whose controller runs Moldau. */
public interface RuleAdmin {
    /** The rule files, and the controller's latest results. */
    CompletableFuture<DescribeRulesResponse> describe();

    /**
     * Loads or replaces a rule file. Fails without a change if the files would not be valid.
     *
     * @param text null to remove the file
     */
    CompletableFuture<?> alter(String file, @Nullable String text, boolean validateOnly);
}
