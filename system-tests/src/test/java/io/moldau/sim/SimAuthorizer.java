package io.moldau.sim;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.sim.runtime.SimProcess;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The authorizer plug-in of all brokers of a world. It allows everything at once, until a test changes a field. */
public final class SimAuthorizer implements AuthorizerPort {

    static final int TIMEOUT_MS = 10_000;

    /** The name in a question about any resource. */
    static final String ANY = "?";

    public BiPredicate<Caller, Question> policy = (caller, question) -> true;

    /** How long the next call takes. */
    LongSupplier delayMs = () -> 0;

    CompletableFuture<Void> ready = CompletableFuture.completedFuture(null);

    /** Its answers overtake each other, and a few take as long as a heartbeat. It denies the {@link SimIntruder}, or throws. */
    static SimAuthorizer unsteady(RandomGenerator chance) {
        SimAuthorizer authorizer = new SimAuthorizer();
        authorizer.delayMs = () -> chance.nextInt(chance.nextInt(50) == 0 ? 300 : 5);
        authorizer.policy = (caller, question) -> {
            boolean isIntruder = SimIntruder.CLIENT_ID.equals(caller.header().clientId());
            if (isIntruder && chance.nextBoolean()) {
                throw new IllegalStateException("the policy source is down");
            }
            return !isIntruder;
        };
        return authorizer;
    }

    Plugins in(SimProcess process) {
        Background threads = new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                replyTo.schedule(delayMs.getAsLong(), () -> process.background().run(work, replyTo, done));
            }
        };
        Plugin<AuthorizerPort> plugin = new Plugin<>(
                "authorizer.class.name", "SimAuthorizer", this, lane -> threads, process.clock(), TIMEOUT_MS);
        return () -> List.of(plugin);
    }

    @Override
    public CompletableFuture<Void> ready(String listener) {
        return ready;
    }

    @Override
    public List<Boolean> authorize(Caller caller, List<Question> questions) {
        return questions.stream().map(question -> policy.test(caller, question)).toList();
    }

    @Override
    public boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type) {
        return policy.test(caller, new Question(operation, type, ANY, 1, true, true));
    }
}
