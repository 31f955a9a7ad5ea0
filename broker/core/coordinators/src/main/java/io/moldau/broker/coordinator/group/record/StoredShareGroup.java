package io.moldau.broker.coordinator.group.record;

import io.moldau.protocol.message.ShareEpochValue;
import io.moldau.protocol.message.ShareMemberValue;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the log says of a share group and its members. Each key stands alone, so the order of a replay does not matter. */
public final class StoredShareGroup {
    /** The epochs of a new group. No member has the epoch 0, with which it joins. */
    public static final ShareEpochValue FIRST = new ShareEpochValue(1, 1);

    private final SortedMap<String, ShareMemberValue> members = new TreeMap<>();
    private @Nullable ShareEpochValue epochs;

    StoredShareGroup() {}

    void replay(ShareGroupRecord record) {
        if (record instanceof ShareGroupRecord.Member of) {
            ShareMemberValue member = of.value();
            if (member == null) {
                members.remove(of.member());
            } else {
                members.put(of.member(), member);
            }
        } else {
            epochs = ((ShareGroupRecord.Epochs) record).value();
        }
    }

    boolean hasRecords() {
        return epochs != null || !members.isEmpty();
    }

    /** The group's epoch, and the one for which the partitions were last assigned. */
    public ShareEpochValue epochs() {
        return epochs == null ? FIRST : epochs;
    }

    /** The members, by id; a view. */
    public SortedMap<String, ShareMemberValue> members() {
        return Collections.unmodifiableSortedMap(members);
    }

    /** The number of members. */
    public int size() {
        return members.size();
    }
}
