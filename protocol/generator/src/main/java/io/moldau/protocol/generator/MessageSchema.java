package io.moldau.protocol.generator;

import java.util.Map;

/**
 * The schema of a request, a response, or data that is stored or sent inside another message.
 *
 * @param versions all versions
 * @param flexibleFrom the first version with compact lengths and tagged fields; beyond the last version if there is
 *     none
 * @param compactStrings whether strings have compact lengths in all versions
 * @param root its own fields
 * @param structs every struct below the root, by name, in the order of appearance
 */
public record MessageSchema(
        Versions versions, int flexibleFrom, boolean compactStrings, Struct root, Map<String, Struct> structs) {

    public String name() {
        return root.name();
    }

    public boolean isFlexible(int version) {
        return version >= flexibleFrom;
    }

    public Struct struct(String name) {
        Struct struct = structs.get(name);
        if (struct == null) {
            throw new IllegalArgumentException(name() + " has no struct " + name);
        }
        return struct;
    }
}
