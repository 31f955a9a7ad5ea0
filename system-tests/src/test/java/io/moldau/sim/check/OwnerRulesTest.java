package io.moldau.sim.check;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.OwnerRules.Member;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnerRulesTest {

    private static final Set<TopicPartition> PARTITION = Set.of(new TopicPartition("orders", 0));
    private static final Member OWNER = new Member("a", "present");

    private final Set<Member> members =
            new HashSet<>(Set.of(OWNER, new Member("a", "former"), new Member("b", "other")));
    private final OwnerRules rules = new OwnerRules("shop", () -> Optional.of(members));

    @Test
    void twoMembersMustNotOwnOnePartition() {
        rules.onAssigned("a", PARTITION);

        assertThatThrownBy(() -> rules.onAssigned("b", PARTITION)).hasMessageContaining("orders-0 has [a, b]");
    }

    @Test
    void aRemovedOwnerCountsAgainWhenItRejoinsWithoutGivingItsPartitionUp() {
        rules.onAssigned("a", PARTITION);
        members.remove(OWNER);
        assertThatCode(() -> rules.onAssigned("b", PARTITION)).doesNotThrowAnyException();

        members.add(new Member("a", "next"));
        rules.onAssigned("a", Set.of());
        assertThatThrownBy(() -> rules.onAssigned("b", PARTITION)).hasMessageContaining("orders-0 has [a, b]");
    }
}
