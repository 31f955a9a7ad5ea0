package io.moldau.controller.active;

/** The types of controller events, as Kafka's metrics group them. */
public enum ControllerEvent {
    CONTROLLER_CHANGE("ControllerChange"),
    /** Brokers have come or gone. */
    LEADER_ELECTION("LeaderElection"),
    TOPIC_CHANGE("TopicChange"),
    TOPIC_DELETION("TopicDeletion"),
    PARTITION_REASSIGNMENT("PartitionReassignment"),
    AUTO_LEADER_BALANCE("AutoLeaderBalance"),
    MANUAL_LEADER_BALANCE("ManualLeaderBalance"),
    CONTROLLED_SHUTDOWN("ControlledShutdown"),
    ISR_CHANGE("IsrChange"),
    LEADER_AND_ISR_RESPONSE("LeaderAndIsrResponseReceived"),
    LOG_DIR_CHANGE("LogDirChange"),
    /** Never measured: a controller that stops decides nothing. */
    CONTROLLER_SHUTDOWN("ControllerShutdown"),
    UNCLEAN_ELECTION_ENABLE("UncleanLeaderElectionEnable"),
    TOPIC_UNCLEAN_ELECTION_ENABLE("TopicUncleanLeaderElectionEnable"),
    LIST_PARTITION_REASSIGNMENT("ListPartitionReassignment"),
    /** Never measured: features are not updated. */
    UPDATE_FEATURES("UpdateFeatures");

    private final String metricName;

    ControllerEvent(String name) {
        this.metricName = name + "RateAndTimeMs";
    }

    /** The name of Kafka's metric. */
    public String metricName() {
        return metricName;
    }
}
