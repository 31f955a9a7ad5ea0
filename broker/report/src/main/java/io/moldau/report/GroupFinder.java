package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupListing;
import io.moldau.config.Spelling;
import java.util.List;

/** Finds a group by the name that a user typed, and suggests a similar name when the group does not exist. */
public final class GroupFinder {

    private static final int MAX_TYPOS = 3;

    private GroupFinder() {}

    /**
     * The group of this name.
     *
     * @throws NotFoundException if it does not exist
     */
    public static GroupDescription find(Admin admin, String name) {
        GroupDescription group = Futures.await(admin.groups().describe(name));
        if (group.isDead()) {
            throw missing(admin, name);
        }
        return group;
    }

    /** The failure for a group that does not exist. */
    public static NotFoundException missing(Admin admin, String name) {
        List<GroupListing> groups = Futures.await(admin.groups().list()).found();
        if (groups.stream().anyMatch(group -> group.isShare() && group.group().equals(name))) {
            return new NotFoundException(name + " is a share group, which can only be listed and deleted while the"
                    + " feature share.version is off; see moldau feature list");
        }
        List<String> names = groups.stream().map(GroupListing::group).toList();
        return new NotFoundException("there is no group " + name
                + Spelling.nearest(name, names, MAX_TYPOS)
                        .map(near -> "; did you mean " + near + "?")
                        .orElse("; moldau group list shows all groups"));
    }

    /** The refusal of a change that needs a group without members. */
    public static RefusalException notEmpty(GroupDescription group) {
        int members = group.members().size();
        return new RefusalException("group " + group.listing().group() + " has "
                + (members == 1 ? "a member" : members + " members")
                + " (" + group.listing().state() + "): stop its consumers first");
    }
}
