package io.moldau.broker.api.configs;

import io.moldau.broker.api.PolicyCalls;
import io.moldau.broker.plugin.Plugin;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets a plug-in refuse changes of settings, after the broker's own checks and before they are stored (KIP-133). Any thread. */
public final class ConfigPolicy {

    /** Refuses nothing. */
    public static final ConfigPolicy NONE = new ConfigPolicy(null, false);

    /** {@link ConfigChanges#change} for the resources of one request. */
    interface Guarded {

        /** Stores a change; {@code named} gives the edits in the request, once {@code edit} has accepted them. */
        void change(
                ConfigResource resource,
                Supplier<List<ConfigEdit>> named,
                ConfigChanges.Edit edit,
                boolean validateOnly,
                Consumer<Optional<ApiException>> done);
    }

    private final @Nullable Plugin<AlterConfigPolicyPort> policy;
    private final boolean seesResults;

    /**
     * Asks {@code policy}, if there is one.
     *
     * @param seesResults whether it gets the values that result from the edits, and not those in the request (KIP-1252)
     */
    public ConfigPolicy(@Nullable Plugin<AlterConfigPolicyPort> policy, boolean seesResults) {
        this.policy = policy;
        this.seesResults = seesResults;
    }

    Guarded guard(String client, ConfigChanges changes) {
        if (policy == null) {
            return (resource, named, edit, validateOnly, done) -> changes.change(resource, edit, validateOnly, done);
        }
        PolicyCalls<AlterConfigPolicyPort> calls = new PolicyCalls<>(policy, client, changes.loop());
        return (resource, named, edit, validateOnly, done) -> {
            PinnedEdit pinned = new PinnedEdit(resource, named, edit);
            Consumer<Optional<ApiException>> decided = refusal -> {
                if (refusal.isPresent() || validateOnly) {
                    done.accept(refusal);
                } else {
                    // Checks everything again: the topic may be gone, or the client.
                    changes.change(resource, pinned, false, done);
                }
            };
            changes.change(resource, pinned, true, invalid -> {
                if (invalid.isPresent()) {
                    done.accept(invalid);
                } else {
                    calls.ask(port -> port.refusalOf(resource.type(), resource.name(), pinned.shown), decided);
                }
            });
        };
    }

    /** An edit that notes at its first run what the policy is to see, and refuses to result in anything else later. */
    private final class PinnedEdit implements ConfigChanges.Edit {

        private final ConfigResource resource;
        private final Supplier<List<ConfigEdit>> named;
        private final ConfigChanges.Edit edit;
        private Map<String, @Nullable String> shown = Map.of();
        private boolean hasRun;

        PinnedEdit(ConfigResource resource, Supplier<List<ConfigEdit>> named, ConfigChanges.Edit edit) {
            this.resource = resource;
            this.named = named;
            this.edit = edit;
        }

        @Override
        public Map<String, String> apply(ConfigValidator validator, Map<String, String> before) {
            return edit.apply(validator, before);
        }

        @Override
        public void inspect(Map<String, String> after) {
            Map<String, @Nullable String> values = new HashMap<>();
            for (ConfigEdit each : named.get()) {
                String value = seesResults ? after.get(each.name()) : each.value();
                if (value != null || !seesResults || resource.type() != ConfigResource.TOPIC) {
                    values.put(each.name(), value);
                }
            }
            if (!hasRun) {
                hasRun = true;
                shown = Collections.unmodifiableMap(values);
            } else if (!values.equals(shown)) {
                throw new ApiException(
                        ErrorCode.POLICY_VIOLATION,
                        "the settings have changed while the policy checked them; try again");
            }
        }
    }
}
