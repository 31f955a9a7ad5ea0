package io.moldau.broker.security.acl;

import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An authorizer that is a plug-in. Several threads call it at once; a method may block and throw unless it says otherwise. */
public interface AuthorizerPort {

    /** The request about which the broker asks. */
    record Caller(
            Identity identity,
            InetSocketAddress peer,
            String listener,
            SecurityProtocol protocol,
            boolean isOnBrokerListener,
            RequestHeader header,
            String softwareName,
            String softwareVersion) {}

    /**
     * An operation on one resource.
     *
     * @param references how often the request names the resource, as with several partitions of a topic
     * @param logIfAllowed whether a grant belongs into an audit log
     * @param logIfDenied whether a denial does
     */
    record Question(
            AclOperation operation,
            ResourceType type,
            String name,
            int references,
            boolean logIfAllowed,
            boolean logIfDenied) {}

    /** Completes when the authorizer can decide for the clients of a listener; fails if it never will. Does not block. */
    CompletableFuture<Void> ready(String listener);

    /** Whether each operation is allowed, in the order of the questions. */
    List<Boolean> authorize(Caller caller, List<Question> questions);

    /** Whether an operation is allowed on at least one resource of a type (KIP-679). */
    boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type);
}
