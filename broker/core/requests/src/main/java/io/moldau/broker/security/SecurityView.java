package io.moldau.broker.security;

import io.moldau.config.Settings;
import io.moldau.protocol.security.Principal;
import java.util.Optional;

/** What the HTTP port needs to know about its broker's security. It decides no access. Any thread. */
public interface SecurityView {

    /** The settings from which the listeners have loaded their certificates last; passwords are decrypted. */
    Settings settings();

    /** The principal of a client that presents the delegation token with this id; empty if there is no such token. */
    Optional<Principal> ownerOfToken(String id);

    /** Whether the ACLs may treat a principal differently from one address to another, as any plug-in may. */
    boolean hasHostAcls(Principal principal);
}
