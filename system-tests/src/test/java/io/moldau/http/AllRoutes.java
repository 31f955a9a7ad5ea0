package io.moldau.http;

import java.util.List;

/** Opens the routing table of {@link BrokerHttp} to the tests of releases. */
public final class AllRoutes {

    private AllRoutes() {}

    /** How the addresses of each route begin, with {@code *} for any one part. */
    public static List<String> prefixes() {
        Resource unused = query -> {
            throw new AssertionError(query);
        };
        return BrokerHttp.site(unused, unused, unused, unused, unused).routes().stream()
                .map(route -> "/" + String.join("/", route.path()))
                .toList();
    }
}
