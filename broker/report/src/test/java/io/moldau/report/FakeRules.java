package io.moldau.report;

import io.moldau.admin.RuleAdmin;
import io.moldau.protocol.message.AlterRulesRequest;
import io.moldau.protocol.message.DescribeRulesResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers with prepared descriptions, and records the changes. */
public final class FakeRules implements RuleAdmin {
    /** One for each request; the last one stays. */
    public final Deque<DescribeRulesResponse> descriptions = new ArrayDeque<>();

    public final List<AlterRulesRequest> changes = new ArrayList<>();

    @Override
    public CompletableFuture<DescribeRulesResponse> describe() {
        return CompletableFuture.completedFuture(
                descriptions.size() > 1 ? descriptions.remove() : descriptions.element());
    }

    @Override
    public CompletableFuture<?> alter(String file, @Nullable String text, boolean validateOnly) {
        return CompletableFuture.completedFuture(changes.add(new AlterRulesRequest(file, text, validateOnly)));
    }
}
