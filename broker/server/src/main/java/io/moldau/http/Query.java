package io.moldau.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request as a resource sees it.
 *
 * @param method one that the route allows, in upper case; GET also for HEAD
 * @param path the decoded parts between slashes; the name of a group may have a slash of its own
 * @param parameters the last value of each parameter
 * @param body at most 1 MiB; empty without one
 */
record Query(String method, List<String> path, Map<String, String> parameters, String body, Visitor visitor) {

    /**
     * Parses the target of a request, such as {@code /topics/orders?limit=5}, to a GET without a visitor.
     *
     * @throws HttpException when it is malformed
     */
    static Query parse(String target) {
        try {
            QueryStringDecoder decoder = new QueryStringDecoder(target);
            List<String> path = new ArrayList<>();
            for (String part : decoder.rawPath().split("/", -1)) {
                if (!part.isEmpty()) {
                    path.add(QueryStringDecoder.decodeComponent(part.replace("+", "%2B")));
                }
            }
            Map<String, String> parameters = new java.util.HashMap<>();
            decoder.parameters().forEach((name, values) -> parameters.put(name, values.get(values.size() - 1)));
            return new Query("GET", path, parameters, "", Visitor.NOBODY);
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest("the address is malformed: " + e.getMessage());
        }
    }

    Query with(String otherMethod, String otherBody) {
        return new Query(otherMethod, path, parameters, otherBody, visitor);
    }

    Query from(Visitor sender) {
        return new Query(method, path, parameters, body, sender);
    }

    /** Leaves out the body, which may hold a password. */
    @Override
    public String toString() {
        return method + " " + shown();
    }

    Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters.get(name)).filter(value -> !value.isEmpty());
    }

    /**
     * A parameter that is a whole number.
     *
     * @throws HttpException when it is not a number, or out of bounds
     */
    int number(String name, int low, int high, int otherwise) {
        String text = parameter(name).orElse(Integer.toString(otherwise));
        try {
            int value = Integer.parseInt(text);
            if (value >= low && value <= high) {
                return value;
            }
        } catch (NumberFormatException e) {
            // The message below says what is expected.
        }
        throw HttpException.badRequest(name + "=" + text + " is not a number from " + low + " to " + high);
    }

    /** The address as a client would write it, for messages. */
    String shown() {
        return "/" + String.join("/", path);
    }
}
