package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.broker.security.acl.AuthorizerPort.Question;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AskAuthorizerRequest;
import io.moldau.protocol.message.AskAuthorizerRequest.AuthorizerQuestion;
import io.moldau.protocol.message.AskAuthorizerResponse;
import io.moldau.protocol.message.AskAuthorizerResponse.AuthorizerAnswer;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.AclConstant;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says what an authorizer that is a plug-in would allow a principal on the listener of the one who asks. */
public final class AskAuthorizerHandler implements ApiHandler<AskAuthorizerRequest> {

    private static final int MAX_QUESTIONS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(AskAuthorizerHandler.class);

    private final @Nullable Plugin<AuthorizerPort> authorizer;

    /** @param authorizer null on a broker without such a plug-in, whose response names no authorizer */
    public AskAuthorizerHandler(@Nullable Plugin<AuthorizerPort> authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void handle(Request request, AskAuthorizerRequest message) {
        Plugin<AuthorizerPort> plugin = authorizer;
        if (plugin == null) {
            request.respond(AskAuthorizerResponse.builder().authorizer(null).build());
            return;
        }
        if (message.questions().size() > MAX_QUESTIONS) {
            throw invalid("an authorizer is asked about at most " + MAX_QUESTIONS + " operations at once");
        }
        List<Question> questions =
                message.questions().stream().map(AskAuthorizerHandler::question).toList();
        Caller own = request.caller();
        Caller other = new Caller(
                Identity.of(principal(message.principal())),
                message.host() == null ? own.peer() : new InetSocketAddress(address(message.host()), 0),
                own.listener(),
                own.protocol(),
                own.isOnBrokerListener(),
                own.header(),
                own.softwareName(),
                own.softwareVersion());
        PluginAclsHandler.answer(
                request,
                plugin,
                port -> AskAuthorizerResponse.builder()
                        .authorizer(plugin.className())
                        .answers(ask(port, other, questions).stream()
                                .map(AuthorizerAnswer::new)
                                .toList())
                        .build());
    }

    /** On the plug-in's thread. */
    private static List<Boolean> ask(AuthorizerPort port, Caller caller, List<Question> questions) {
        try {
            return port.authorize(caller, questions);
        } catch (Throwable e) {
            LOG.warn("the authorizer has failed in a test of what it allows", e);
            throw e;
        }
    }

    private static Question question(AuthorizerQuestion asked) {
        AclOperation operation = AclConstant.of(AclOperation.class, asked.operation());
        ResourceType type = AclConstant.of(ResourceType.class, asked.resourceType());
        if (type == ResourceType.ANY || operation == AclOperation.ANY) {
            throw invalid("only a filter can have the resource type or operation ANY");
        }
        // Nothing is granted, so nothing belongs into an audit log.
        return new Question(operation, type, asked.resourceName(), 1, false, false);
    }

    private static Principal principal(String text) {
        if (!text.contains(":")) {
            throw invalid("a principal has the form Type:name, such as User:alice");
        }
        return Principal.parse(text);
    }

    private static InetAddress address(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        if (address == null) {
            throw invalid("the host must be an IP address");
        }
        return address;
    }

    private static ApiException invalid(String reason) {
        return new ApiException(ErrorCode.INVALID_REQUEST, reason);
    }
}
