package io.moldau.cli.acl;

import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.report.Untrusted;
import io.netty.util.NetUtil;
import java.net.InetAddress;

/** ACLs and their parts as people type and read them. Stateless. */
final class AclText {

    private AclText() {}

    /** The principal of a user's name; {@code User:} may be there already. A name may contain colons itself. */
    static String principal(String user) {
        return user.startsWith(Principal.USER + ":")
                ? user
                : Principal.user(user).toString();
    }

    /**
     * An address in the canonical form that brokers match ACLs against.
     *
     * @throws Failure for a host name or a network: such an ACL would never apply
     */
    static String host(String address) {
        if (address.equals(AclEntry.ANY_HOST)) {
            return address;
        }
        InetAddress parsed = NetUtil.createInetAddressFromIpAddressString(address);
        if (parsed == null) {
            throw new Failure("--host " + address + ": ACLs match single IP addresses, neither names nor networks");
        }
        return parsed.getHostAddress();
    }

    /** Such as "Allow User:alice Read on Topic prefix shop- from any host", safe for a terminal. */
    static String of(AclBinding acl) {
        AclEntry entry = acl.entry();
        ResourcePattern pattern = acl.pattern();
        return Untrusted.visible("%s %s %s on %s %s%s from %s"
                .formatted(
                        entry.permission().title(),
                        entry.principal(),
                        entry.operation().title(),
                        pattern.type().title(),
                        pattern.patternType() == PatternType.PREFIXED ? "prefix " : "",
                        pattern.name(),
                        entry.host().equals(AclEntry.ANY_HOST) ? "any host" : entry.host()));
    }
}
