package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.Group;

/**
 * The group was deleted, or this broker no longer coordinates it. Callbacks that arrive later find this state and do
 * nothing.
 */
final class Dead extends GroupState {

    Dead(ClassicGroup group) {
        super(group);
    }

    @Override
    String name() {
        return Group.DEAD;
    }
}
