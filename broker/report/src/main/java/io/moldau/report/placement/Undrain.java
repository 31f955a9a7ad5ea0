package io.moldau.report.placement;

import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.report.RefusalException;

/** Plans to give a broker its share of the replicas and of the leadership. */
public record Undrain(int broker) implements BrokerPlanner {

    @Override
    public boolean isAffected(Reassignment moving) {
        return moving.adding().contains(broker);
    }

    @Override
    public void change(Layout layout) {
        if (!layout.isAlive(broker)) {
            throw new RefusalException(
                    "broker " + broker + " is not running: start it first; " + layout.describeLiveBrokers());
        }
        BrokerMoves.giveShare(layout, broker);
    }

    @Override
    public String nothingToDo() {
        return "Broker " + broker + " has its share already.";
    }

    @Override
    public String done() {
        return "Broker " + broker + " has its share.";
    }
}
