package io.moldau.http.history;

/**
 * The name of one series. Lag is kept for each group and topic, so that a sum can leave out what a visitor may not see.
 *
 * @param topic empty for the series of a broker
 * @param group empty unless it measures lag
 * @param broker −1 unless it is the series of a broker
 */
public record Series(Measure measure, String topic, String group, int broker) {

    static Series ofTopic(Measure measure, String topic) {
        return new Series(measure, topic, "", -1);
    }

    static Series ofGroup(String group, String topic) {
        return new Series(Measure.LAG, topic, group, -1);
    }

    static Series ofBroker(Measure measure, int broker) {
        return new Series(measure, "", "", broker);
    }
}
