package io.moldau.broker.plugin;

import io.moldau.config.BrokerConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes changes of the broker's settings to its plug-ins, in order and off the loops. Any thread.
 *
 * @param loop receives the results; without plug-ins they come at once
 */
public record PluginChanges(Plugins plugins, Loop loop) {

    /**
     * Asks the plug-ins about settings that are not stored yet.
     *
     * @param done receives the reason of one that refuses them, or nothing
     */
    public void validate(BrokerConfig proposed, Consumer<Optional<String>> done) {
        inTurn(proposed, () -> plugins.validate(proposed), done);
    }

    /**
     * Passes on the settings in force; the same ones a second time do no harm.
     *
     * @param done runs when the plug-ins have them, or have failed
     */
    public void apply(BrokerConfig config, Runnable done) {
        inTurn(config, () -> plugins.reconfigure(config), failure -> done.run());
    }

    private void inTurn(BrokerConfig config, Runnable work, Consumer<Optional<String>> done) {
        Background thread = plugins.threadFor(config);
        if (thread == null) {
            done.accept(Optional.empty());
            return;
        }
        thread.run(
                () -> {
                    work.run();
                    return true;
                },
                loop,
                (ran, failure) ->
                        done.accept(Optional.ofNullable(failure).map(cause -> String.valueOf(cause.getMessage()))));
    }
}
