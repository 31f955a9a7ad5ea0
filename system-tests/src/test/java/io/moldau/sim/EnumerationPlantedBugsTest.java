package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.check.Rule;
import io.moldau.sim.plant.FormerLoss;
import io.moldau.sim.plant.PatchedClasses;
import java.lang.reflect.Method;
import java.util.List;
import javassist.CannotCompileException;
import javassist.NotFoundException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The enumeration finds each {@link FormerLoss}. To save time it draws from a few of the basic steps. */
@Tag("chaos")
@ExtendWith(QuietLog.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EnumerationPlantedBugsTest {

    private final Method patched;

    EnumerationPlantedBugsTest() throws ReflectiveOperationException, NotFoundException, CannotCompileException {
        patched = new PatchedClasses()
                .loadClass(getClass().getName())
                .getDeclaredMethod("brokenRules", String.class, int.class);
        patched.setAccessible(true);
    }

    @AfterEach
    void switchOff() {
        System.clearProperty(PatchedClasses.SWITCH);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            DELETES_ON_A_LATER_EPOCH         | ACKNOWLEDGED_ON_DISK | 4 | pair:kill-leader,elect-unclean,reassign
            TRUSTS_AN_OLD_HIGH_WATERMARK     | ACKNOWLEDGED_ON_DISK | 3 | pair:kill-leader,kill-follower,elect-unclean
            TAKES_A_LOST_FILE_FOR_AN_ORDER   | ACKNOWLEDGED_ON_DISK | 2 | tiered-pair:kill-leader,remove-first-segment,run-old-release
            TAKES_A_CLONE_FOR_ITSELF         | ACKNOWLEDGED_ON_DISK | 2 | tiered-single:kill-leader,clone-writes
            TAKES_AN_UNREAD_BUCKET_FOR_EMPTY | PREVIEW_IS_TRUE      | 4 | tiered-single:bucket-down,lose-store,lead-without-bucket,confirm
            LEADS_WITHOUT_A_MANIFEST         | BUCKET_WINS          | 2 | tiered-single:empty-leader-disk,wrong-bucket
            LETS_AN_OLD_DISK_WIN             | BUCKET_WINS          | 2 | tiered-single:kill-leader,old-leader-disk
            """)
    void isFound(FormerLoss loss, Rule rule, int length, String steps) throws ReflectiveOperationException {
        assertThat((String) patched.invoke(null, steps, length))
                .as("without the bug")
                .isEqualTo("[]");
        System.setProperty(PatchedClasses.SWITCH, loss.name());
        assertThat((String) patched.invoke(null, steps, length)).contains(rule.name());
    }

    /** Runs among the patched classes, so only types of the JDK go in and out. */
    static String brokenRules(String steps, int length) {
        StepSequence choice = StepSequence.parse(steps);
        List<Enumeration.Finding> findings = new Enumeration(1, choice.steps(), length).run(choice.shape());
        return findings.stream()
                .map(finding -> finding.failure()
                                .brokenRule()
                                .map(broken -> broken.rule().name())
                                .orElse("") + " " + finding)
                .toList()
                .toString();
    }
}
