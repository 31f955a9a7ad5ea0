package io.moldau.chaos.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.share.Deliveries.Letter;
import io.moldau.chaos.share.Deliveries.Place;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveriesTest {
    private static final Place PLACE = new Place("t-0", 0);

    /**
     * @param history deliveries as "got-time count step commit-time result", with semicolons between them
     * @param letter its delivery count, negative for a rejected record, 0 for none
     */
    @ParameterizedTest
    @CsvSource({
        "1 1 l 2 confirmed; 3 2 a 4 confirmed,  0, false, ''",
        "1 1 s 9 refused; 3 2 j 4 confirmed,   -2, false, ''",
        "1 1 s 9 confirmed; 3 2 a 4 confirmed,  0, false, ''",
        "1 1 a 2 unknown; 3 1 a 4 confirmed,    0, true,  ''",
        "1 1 a 2 unknown; 3 1 a 4 confirmed,    0, false, handed out twice",
        "1 1 a 2 confirmed; 3 1 a 4 confirmed,  0, true,  handed out twice",
        "1 1 l 2 confirmed,                     0, false, neither accepted",
        "1 1 a 2 refused,                       0, false, neither accepted",
        "1 1 l 2 confirmed,                     1, false, too early",
        "1 1 l 2 confirmed,                    -1, false, too early",
        "1 4 a 2 confirmed,                     0, false, beyond the limit",
        "1 3 a 2 confirmed,                     3, false, accepted and a dead letter",
        "1 1 a 2 unknown; 3 2 j 4 confirmed,    0, false, without a dead letter",
        "1 1 a 2 confirmed; 3 2 a 4 unknown,    0, true,  comes again",
        "1 1 l 5 confirmed; 3 2 a 6 confirmed,  0, false, two members"
    })
    void findsEachBrokenRule(String history, int letter, boolean isBrokerKilled, String expected) {
        var deliveries = new Deliveries(10);
        for (String delivery : history.split("; ", -1)) {
            String[] words = delivery.split(" ", -1);
            deliveries.add(
                    "member-" + words[0],
                    List.of(
                            "got %s t-0 0 %s %s".formatted(words[0], words[1], words[2]),
                            "commit " + words[3],
                            "result t-0 " + (Long.parseLong(words[3]) - Long.parseLong(words[0])) + " " + words[4]));
        }
        List<Letter> letters = letter == 0 ? List.of() : List.of(new Letter(PLACE, Math.abs(letter), letter < 0, "v"));

        List<String> found =
                deliveries.violations(Map.of(PLACE, "v"), letters, 3, isBrokerKilled ? List.of(2L) : List.of());

        assertThat(found).hasSize(expected.isEmpty() ? 0 : 1).allMatch(problem -> problem.contains(expected));
    }
}
