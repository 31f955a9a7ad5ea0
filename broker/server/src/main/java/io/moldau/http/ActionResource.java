package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.broker.security.acl.Access;
import io.moldau.config.ClientConfig;
import io.moldau.config.KeyTable;
import io.moldau.producer.ProduceException;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.report.Json;
import io.moldau.report.NotFoundException;
import io.moldau.report.Pause;
import io.moldau.report.RefusalException;
import io.moldau.report.action.Action;
import io.moldau.report.action.Actions;
import io.moldau.report.action.Outcome;
import io.moldau.report.records.ProducerWriter;
import io.moldau.report.records.RecordWriter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Previews and runs {@link Actions} as the visitor, below {@code /api/v1/actions}. */
final class ActionResource implements Resource, AutoCloseable {

    /** Brokers write only denials there by default, and cannot tell a reset from a consumer's commit. */
    private static final Logger AUDIT = LoggerFactory.getLogger(Access.LOGGER);

    static final List<String> PATH = List.of("api", "v1", "actions");

    /** A producer gives up before the connection to the visitor does. */
    private static final Map<String, String> PRODUCER =
            Map.of("max.block.ms", "10000", "delivery.timeout.ms", "20000", "acks", "all", "linger.ms", "0");

    private final boolean isEnabled;
    private final RecordWriter.Factory writers;
    private final LastingActions lasting;
    private final InstantSource clock;

    /** The resource of a broker. */
    ActionResource(boolean isEnabled) {
        this(
                isEnabled,
                ProducerWriter::open,
                new LastingActions(properties -> ClusterAdmin.of(ClientConfig.of(properties)), Pause::real),
                InstantSource.system());
    }

    ActionResource(boolean isEnabled, RecordWriter.Factory writers, LastingActions lasting, InstantSource clock) {
        this.isEnabled = isEnabled;
        this.writers = writers;
        this.lasting = lasting;
        this.clock = clock;
    }

    @Override
    public Reply get(Query query) {
        List<String> path = query.path().subList(PATH.size(), query.path().size());
        if (path.isEmpty() && query.method().equals("GET")) {
            return Reply.json(Actions.list().maps());
        }
        boolean isPreview = path.size() == 2 && path.get(1).equals("preview");
        if (!query.method().equals("POST") || !(isPreview || path.size() == 1)) {
            throw HttpException.notFound("there is nothing to " + query.method() + " at " + query.shown()
                    + "; POST to /api/v1/actions/{action} or /api/v1/actions/{action}/preview");
        }
        if (!isEnabled) {
            throw new HttpException(
                    HttpResponseStatus.FORBIDDEN,
                    "this port changes nothing; start the broker with moldau.http.actions.enable=true");
        }
        try {
            return Reply.json(answer(path.get(0), isPreview, query));
        } catch (RefusalException e) {
            throw HttpException.badRequest(String.valueOf(e.getMessage()));
        } catch (NotFoundException e) {
            throw e.isHidden() ? new HttpException(HttpResponseStatus.FORBIDDEN, String.valueOf(e.getMessage())) : e;
        } catch (ProduceException e) {
            throw refusal(e);
        } catch (ApiException e) {
            HttpResponseStatus status = status(e.error());
            throw status == null ? e : new HttpException(status, String.valueOf(e.getMessage()));
        }
    }

    private Map<String, Object> answer(String name, boolean isPreview, Query query) {
        Visitor visitor = query.visitor();
        Admin admin = visitor.admin();
        Actions.Means means = new Actions.Means(() -> writer(visitor), lasting.log(), clock, lasting::pause);
        Action action = Actions.parse(name, arguments(query), means)
                .orElseThrow(
                        () -> HttpException.notFound("there is no action " + name + "; /api/v1/actions lists them"));
        Outcome outcome;
        if (isPreview) {
            outcome = action.preview(admin);
        } else {
            outcome = action.isLasting() ? lasting.run(action, visitor) : action.run(admin);
            AUDIT.info(
                    "{} ran action = {} on the HTTP port: {}",
                    visitor.name().isEmpty() ? "A visitor without a login" : "User = " + LogSafe.safe(visitor.name()),
                    name,
                    // The command would hold the record.
                    LogSafe.safe(name.equals("produce") ? outcome.summary() : action.command()));
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("summary", outcome.summary());
        document.put("changes", outcome.changes().maps());
        document.put("notes", outcome.notes());
        document.put("command", action.command());
        return document;
    }

    private static Map<?, ?> arguments(Query query) {
        try {
            if (Json.readStrictly(query.body()) instanceof Map<?, ?> arguments) {
                return arguments;
            }
        } catch (IOException e) {
            throw HttpException.badRequest("the body is not JSON: " + e.getMessage());
        }
        throw HttpException.badRequest("the body must be a JSON object with the arguments");
    }

    private RecordWriter writer(Visitor visitor) {
        Map<String, String> properties = new HashMap<>(visitor.clientProperties());
        // Each key of other clients would be a warning in the log.
        properties
                .keySet()
                .removeIf(key -> KeyTable.consumer().find(key) != null
                        && KeyTable.producer().find(key) == null);
        properties.putAll(PRODUCER);
        return writers.apply(properties);
    }

    private static HttpException refusal(ProduceException failure) {
        ErrorCode error = failure.errorCode();
        // A visitor who may write to no topic is refused a producer id, in the name of the cluster.
        if (error == ErrorCode.TOPIC_AUTHORIZATION_FAILED || error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            return new HttpException(HttpResponseStatus.FORBIDDEN, "not authorised to write to this topic");
        }
        HttpResponseStatus status = switch (failure.reason()) {
            case TOO_LARGE, REFUSED -> HttpResponseStatus.BAD_REQUEST;
            default -> HttpResponseStatus.SERVICE_UNAVAILABLE;
        };
        return new HttpException(status, String.valueOf(failure.getMessage()));
    }

    /** The status of an error that only changes meet; null for others. */
    private static @Nullable HttpResponseStatus status(ErrorCode error) {
        return switch (error) {
            case TOPIC_ALREADY_EXISTS, NO_REASSIGNMENT_IN_PROGRESS -> HttpResponseStatus.CONFLICT;
            case INVALID_CONFIG, INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR, POLICY_VIOLATION ->
                HttpResponseStatus.BAD_REQUEST;
            default -> null;
        };
    }

    @Override
    public void close() {
        lasting.close();
    }
}
