package io.moldau.http;

import io.moldau.http.Site.Route;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Takes a request through the checks of the port to its resource. On the port's loop. */
record Dispatcher(Site site, BrowserRules rules, Gate gate, Map<Route, RouteThreads> threads) {

    /**
     * Answers a request.
     *
     * @param encode runs on the thread of the resource, since it may take as long
     * @return completes on the loop
     * @throws HttpException for a refusal, with which the result may fail as well
     */
    <T> CompletableFuture<T> answer(Query query, Sender sender, Function<Reply, T> encode) {
        if (query.path().equals(Gate.SESSION_PATH)) {
            checkMethod(query, Gate.SESSION_METHODS);
            rules.check(query, sender, false);
            return gate.session(query, sender).thenApply(encode);
        }
        Route route = site.find(query);
        checkMethod(query, route.methods());
        rules.check(query, sender, route.isPublic());
        RouteThreads own = threads.get(route);
        return gate.admit(
                route,
                query,
                sender,
                admitted -> own == null
                        ? CompletableFuture.completedFuture(
                                encode.apply(route.resource().get(admitted)))
                        : own.run(
                                route.needsVisitor() ? admitted.visitor().name() : "",
                                () -> encode.apply(route.resource().get(admitted))));
    }

    private static void checkMethod(Query query, List<String> methods) {
        if (!methods.contains(query.method())) {
            String allowed = String.join(", ", methods);
            throw new HttpException(
                    HttpResponseStatus.METHOD_NOT_ALLOWED, "possible here: " + allowed, Map.of("allow", allowed));
        }
    }
}
