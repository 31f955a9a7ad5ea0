package io.moldau.broker.coordinator.group;

/**
 * The group was deleted, or this broker no longer coordinates it. Callbacks that arrive later find this state and do
 * nothing.
 */
final class Dead extends GroupState {

    static final String NAME = "Dead";

    Dead(Group group) {
        super(group);
    }

    @Override
    String name() {
        return NAME;
    }
}
