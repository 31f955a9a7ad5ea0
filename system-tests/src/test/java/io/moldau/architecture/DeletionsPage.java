package io.moldau.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogHead;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.tier.bucket.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The manual's list of the calls that remove records, which must name each class that makes one. */
final class DeletionsPage {

    private static final Path PAGE = Path.of("../docs/reference/deletions.md");
    private static final String HEADING = "## Every call that removes records";

    /** Patterns of the methods that can remove records. */
    private static final Map<Class<?>, String> REMOVALS = Map.of(
            Disk.class, "delete.*",
            DiskFile.class, "truncate",
            ObjectStore.class, "delete",
            Segment.class, "markDeleted|truncate.*",
            Log.class, "truncate.*|advanceLogStartOffset",
            LogHead.class, "restartAt",
            LogTier.class, "deleteLocalBelow|restartAt",
            LogStore.class, "delete");

    /** These remove only indexes, markers, caches, drafts or metadata, or pass a call on. */
    private static final Set<String> WITHOUT_RECORDS = Set.of(
            "CheckpointFile",
            "Checkpoints",
            "ChunkFiles",
            "Download",
            "FileCopier",
            "FollowingDisk",
            "ImportedSegment",
            "IndexFile",
            "IntactRest",
            "InterruptedMoves",
            "LostLogs",
            "MissingDirectories",
            "MoveMarker",
            "QuarantineFile",
            "QuorumLog",
            "RestingFile",
            "SegmentDraft",
            "ShutdownMarker",
            "SnapshotFiles",
            "StrayAdoption",
            "StrayAlias",
            "TierFile",
            "TransactionIndex",
            "UnusedLogs",
            "UnwrittenMark",
            "WholeFile");

    private DeletionsPage() {}

    static void requireComplete(JavaClasses classes) throws IOException {
        String page = Files.readString(PAGE);
        Set<String> callers = classes.stream()
                .filter(type -> type.getAccessesFromSelf().stream().anyMatch(DeletionsPage::isRemoval))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        callers.removeAll(WITHOUT_RECORDS);
        Pattern.compile("`(\\w+)")
                .matcher(page.substring(page.indexOf(HEADING)))
                .results()
                .forEach(name -> callers.remove(name.group(1)));
        assertThat(callers)
                .as("classes that may remove records, and that %s lacks", PAGE)
                .isEmpty();
    }

    private static boolean isRemoval(JavaAccess<?> access) {
        return REMOVALS.entrySet().stream()
                .anyMatch(removal -> access.getTargetOwner().isEquivalentTo(removal.getKey())
                        && access.getName().matches(removal.getValue()));
    }
}
