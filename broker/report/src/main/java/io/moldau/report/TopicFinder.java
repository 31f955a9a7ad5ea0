package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.config.Spelling;
import java.util.List;

/** Finds a topic by the name that a user typed, and suggests a similar name when the topic does not exist. */
public final class TopicFinder {

    private static final int MAX_TYPOS = 3;

    private TopicFinder() {}

    /**
     * The topic of this name.
     *
     * @throws NotFoundException if it does not exist, or this client may not describe it
     */
    public static TopicDescription find(Admin admin, String name) {
        List<TopicDescription> topics = Futures.await(admin.topics());
        return topics.stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .orElseThrow(() -> missing(
                        admin, name, topics.stream().map(TopicDescription::name).toList()));
    }

    private static NotFoundException missing(Admin admin, String name, List<String> names) {
        if (!Futures.await(admin.mayDescribe(name))) {
            return new NotFoundException(
                    "not authorised for topic " + name + "\nAsk an administrator for access", true);
        }
        return new NotFoundException("there is no topic " + name
                + Spelling.nearest(name, names, MAX_TYPOS)
                        .map(near -> "; did you mean " + near + "?")
                        .orElse("; moldau topic list shows all topics"));
    }
}
