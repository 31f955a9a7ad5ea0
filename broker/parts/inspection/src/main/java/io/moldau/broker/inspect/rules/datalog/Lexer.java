package io.moldau.broker.inspect.rules.datalog;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Cuts a rule file into tokens. White space separates them, and a comment runs from {@code #} to the end of its line.
 */
final class Lexer {
    enum TokenType {
        NAME("[a-z]\\w*"),
        VARIABLE("[A-Z]\\w*"),
        REAL("\\d+\\.\\d+"),
        INTEGER("\\d+"),
        /** As in SQL, two quotes stand for one. */
        TEXT("(?:\"[^\"\\p{Cc}]*+\")++"),
        SYMBOL(":-|\\|\\||!=|<=|>=|[-+*/%(),.:=<>_]"),
        END("\\z");

        private final Pattern pattern;

        TokenType(String pattern) {
            this.pattern = Pattern.compile(pattern);
        }
    }

    /** @param text as it stands in the file */
    record Token(TokenType type, String text, Position at) {
        String unquoted() {
            return text.substring(1, text.length() - 1).replace("\"\"", "\"");
        }

        @Override
        public String toString() {
            return type == TokenType.END ? "the end of the file" : "'" + text + "'";
        }
    }

    private static final int MAX_TOKEN_LENGTH = 1_000;

    private final String file;
    private final String text;
    private int offset;
    private int line = 1;
    private int lineStart;

    Lexer(String file, String text) {
        this.file = file;
        this.text = text;
    }

    /** The next token; at the end of the file, always one of type END. */
    Token next() {
        skipSpaceAndComments();
        Position at = new Position(file, line, offset - lineStart + 1);
        for (TokenType type : TokenType.values()) {
            Matcher matcher = type.pattern.matcher(text).region(offset, text.length());
            if (matcher.lookingAt()) {
                if (matcher.end() - offset > MAX_TOKEN_LENGTH) {
                    throw new InvalidRulesException(
                            at, "a name or a constant has at most " + MAX_TOKEN_LENGTH + " characters");
                }
                offset = matcher.end();
                return new Token(type, matcher.group(), at);
            }
        }
        throw new InvalidRulesException(
                at,
                switch (text.charAt(offset)) {
                    case '"' -> "this text has no closing quote on its line, or holds a control character";
                    case '\'' -> "text stands in double quotes";
                    default -> "unexpected character U+%04X".formatted(text.codePointAt(offset));
                });
    }

    private void skipSpaceAndComments() {
        boolean inComment = false;
        for (; offset < text.length(); offset++) {
            char next = text.charAt(offset);
            if (next == '\n') {
                line++;
                lineStart = offset + 1;
                inComment = false;
            } else if (next == '#') {
                inComment = true;
            } else if (!inComment && !Character.isWhitespace(next)) {
                return;
            }
        }
    }
}
