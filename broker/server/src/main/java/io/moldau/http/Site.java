package io.moldau.http;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The routing table of an HTTP port. */
record Site(List<Route> routes) {

    /**
     * Maps a path prefix to a resource.
     *
     * @param path the first parts of its addresses, {@link #ANY} for any; empty for everything that no other route has
     * @param isPublic whether it answers under any host name, without TLS and without a login: what a page on the web may learn from it does no harm
     * @param threads how many requests it answers of one visitor at the same time, on threads of its own, so that slow answers hold up
     *     no other route; 0 when no answer waits or takes long
     * @param methods those that reach the resource
     */
    record Route(List<String> path, boolean isPublic, int threads, Resource resource, List<String> methods) {

        /** A route that only reads. */
        Route(List<String> path, boolean isPublic, int threads, Resource resource) {
            this(path, isPublic, threads, resource, List.of("GET", "HEAD"));
        }

        /** This route with further methods, such as POST. The port checks their CSRF token. */
        Route allowing(String... further) {
            return new Route(
                    path,
                    isPublic,
                    threads,
                    resource,
                    Stream.concat(methods.stream(), Stream.of(further)).toList());
        }

        /** Whether its requests need a login, if the port has one. The console's files, which show the login, do not. */
        boolean needsVisitor() {
            return !isPublic && !path.isEmpty();
        }

        private boolean has(List<String> wanted) {
            return wanted.size() >= path.size()
                    && IntStream.range(0, path.size())
                            .allMatch(
                                    i -> path.get(i).equals(ANY) || path.get(i).equals(wanted.get(i)));
        }
    }

    /** The wildcard for one path segment. */
    static final String ANY = "*";

    /**
     * The first route whose path is a prefix of the query's path.
     *
     * @throws HttpException when there is none
     */
    Route find(Query query) {
        return routes.stream()
                .filter(route -> route.has(query.path()))
                .findFirst()
                .orElseThrow(() -> HttpException.notFound("there is nothing at " + query.shown()));
    }
}
