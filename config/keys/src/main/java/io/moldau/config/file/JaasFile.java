package io.moldau.config.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.moldau.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.URIParameter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.Configuration;

/**
 * Reads a JAAS file with the JDK's parser, as Kafka does. That parser takes a byte order mark for a part of a section's
 * name, and does not know UTF-16, so it gets a clean copy of such a {@link TextFile}.
 */
public final class JaasFile {

    private JaasFile() {}

    /**
     * The sections of a file.
     *
     * @throws ConfigException if it cannot be read
     */
    public static Configuration read(Path file) {
        try {
            if (!needsCopy(file)) {
                return parse(file);
            }
            // The parser takes nothing but a location. Only this user can read a temporary file.
            Path copy = Files.createTempFile("moldau", ".jaas");
            try {
                return parse(Files.writeString(copy, TextFile.read(file, PropertiesFile.MAX_BYTES)));
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw new ConfigException("cannot convert " + file + "; save it as UTF-8 without a byte order mark", e);
        } catch (GeneralSecurityException | SecurityException e) {
            // The JDK's message quotes the file, which has passwords.
            Matcher line = Pattern.compile("Line (\\d+):").matcher(e + " " + e.getCause());
            throw new ConfigException(file + " is not a readable JAAS file"
                    + (line.find() ? ": syntax error in line " + line.group(1) : ""));
        }
    }

    /**
     * Makes the file in {@code java.security.auth.login.config} the configuration of this process, if the JDK would
     * misread it. For the start of a process of our own.
     *
     * @throws ConfigException if such a file cannot be read
     */
    public static void install() {
        String name = System.getProperty("java.security.auth.login.config", "").replaceFirst("^=", "");
        if (!name.isEmpty() && Files.isReadable(Path.of(name)) && needsCopy(Path.of(name))) {
            Configuration.setConfiguration(read(Path.of(name)));
        }
    }

    /** A pipe can be read only once, and so is left to the parser. */
    private static boolean needsCopy(Path file) {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        byte[] bytes = TextFile.bytes(file, PropertiesFile.MAX_BYTES);
        return TextFile.utf16(bytes, bytes.length) != null
                || new String(bytes, ISO_8859_1).contains(TextFile.EIGHT_BIT_MARK);
    }

    private static Configuration parse(Path file) throws GeneralSecurityException {
        return Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    }
}
