package io.moldau.protocol.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares a page of the manual with what a test generates. With {@code -Dmoldau.write.pages} it writes the page. */
public final class GeneratedPage {

    private static final String WRITE = "moldau.write.pages";
    private static final String BEGIN = "<!-- begin of the generated part -->\n";
    private static final String END = "<!-- end of the generated part -->\n";

    private GeneratedPage() {}

    /** A page that is generated as a whole. */
    public static void check(Path page, String text) throws IOException {
        if (System.getProperty(WRITE) != null) {
            Files.writeString(page, text);
        }
        assertThat(page)
                .usingCharset(StandardCharsets.UTF_8)
                .as("out of date: run this test with -D%s", WRITE)
                .hasContent(text);
    }

    /** The part of a page between two marks. */
    public static void checkPart(Path page, String text) throws IOException {
        String present = Files.readString(page);
        assertThat(present).containsSubsequence(BEGIN, END);
        check(
                page,
                present.substring(0, present.indexOf(BEGIN)) + BEGIN + "\n" + text + "\n"
                        + present.substring(present.indexOf(END)));
    }

    /** One line of a table in Markdown. */
    public static String row(String... cells) {
        StringBuilder line = new StringBuilder("|");
        for (String cell : cells) {
            line.append(' ').append(cell.replace("|", "\\|")).append(" |");
        }
        return line.append('\n').toString();
    }

    /** The first two lines of a table. */
    public static String header(String... columns) {
        return row(columns) + "|---".repeat(columns.length) + "|\n";
    }
}
