package io.moldau.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListingTest {

    @Test
    void textIsATableWithAHeader() {
        assertThat(printed(
                        Format.TEXT,
                        new Listing("name", "in_sync").row("a", List.of(1, 2)).row("longer", List.of(3))))
                .isEqualTo("NAME    IN-SYNC\na       1,2\nlonger  3\n");
    }

    @Test
    void aSpreadsheetGetsTextAsTextAndNumbersAsNumbers() {
        Listing listing = new Listing("=a", "b", "c")
                .row("=1+1", " @x", "-2+3")
                .row(-1, "-1", -0.5)
                .row("a;+b", "\t=c", "\r\u001b[2J")
                .row("a-b", "\uff1d1", "a\n=b");

        assertThat(listing.spreadsheetCsv())
                .containsExactly(
                        "'=a,b,c",
                        "'=1+1,' @x,'-2+3",
                        "-1,-1,-0.5",
                        "a;'+b,\t'=c,\\r\\x1b[2J",
                        "a-b,'\uff1d1,\"a\n'=b\"");
        assertThat(listing.csv()).contains("=1+1, @x,-2+3", "a;+b,\t=c,\"\r\u001b[2J\"");
    }

    @Test
    void jsonIsAnArrayOfObjects() {
        assertThat(printed(
                        Format.JSON,
                        new Listing("name", "in_sync")
                                .row("a\"b", List.of(1, 2))
                                .row("c", true)))
                .isEqualTo("[{\"name\":\"a\\\"b\",\"in_sync\":[1,2]},{\"name\":\"c\",\"in_sync\":true}]\n");
    }

    @Test
    void noRowsAreAnEmptyArrayOrNoText() {
        assertThat(printed(Format.JSON, new Listing("name"))).isEqualTo("[]\n");
        assertThat(printed(Format.TEXT, new Listing("name"))).isEmpty();
    }

    @Test
    void aTerminalSeesNoControlCharactersOfNames() {
        Listing listing = new Listing("group", "clients").row("two\nlines", List.of("\u001b[2J"));

        assertThat(printed(Format.TEXT, listing)).isEqualTo("GROUP       CLIENTS\ntwo\\nlines  \\x1b[2J\n");
        assertThat(printed(Format.JSON, listing)).contains("two\\nlines", "\\u001B[2J");
    }

    @Test
    void aTerminalSeesNoControlCharactersOfHeadings() {
        assertThat(new Listing("a\u001b[2J").row(1).lines()).containsExactly("A\\x1b[2J", "1");
    }

    @Test
    void oneHugeValueDoesNotWidenTheOtherRows() {
        String huge = "x".repeat(30_000);

        assertThat(new Listing("client", "n").row(huge, 1).row("a", 2).lines())
                .containsExactly("CLIENT  N", huge + "  1", "a       2");
    }

    @Test
    void aRowHasAValueForEachColumn() {
        assertThatThrownBy(() -> new Listing("a", "b").row(1)).isInstanceOf(IllegalArgumentException.class);
    }

    private static String printed(Format format, Listing listing) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        listing.print(format, new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8);
    }
}
