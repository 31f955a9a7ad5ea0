package io.moldau.http;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the host name under which a browser reaches this port. A page on the web can have its own name resolved to
 * this machine, and would then be taken for part of this site by the browser (DNS rebinding); the header {@code Host}
 * still has that name. No page can do this with an address or {@code localhost}. Every browser sends the header; plain
 * clients may not.
 *
 * @param names further allowed names, in lower case; they may change
 */
record HostCheck(Supplier<Set<String>> names) {

    /** @param header the name and perhaps a port; null when the client sent none */
    boolean accepts(@Nullable String header) {
        if (header == null) {
            return true;
        }
        String host = withoutPort(header);
        return host.equals("localhost") || isAddress(host) || names.get().contains(host);
    }

    /** Whether the header has a name other than those by which every machine knows itself. */
    static boolean isRemoteName(String header) {
        String host = withoutPort(header);
        return !host.isEmpty() && !isAddress(host) && !("." + host).endsWith(".localhost");
    }

    private static String withoutPort(String header) {
        return header.replaceFirst(":\\d*$", "").toLowerCase(Locale.ROOT);
    }

    private static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || (host.startsWith("[") && NetUtil.isValidIpV6Address(host));
    }
}
