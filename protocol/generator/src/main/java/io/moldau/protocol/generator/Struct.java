package io.moldau.protocol.generator;

import java.util.Comparator;
import java.util.List;

/** A named list of fields, in their order on the wire. */
public record Struct(String name, List<Field> fields) {

    /** The untagged fields of this version. */
    public List<Field> untagged(int version) {
        return fields.stream()
                .filter(field -> !field.isTagged() && field.versions().contains(version))
                .toList();
    }

    /** The tagged fields of this version, by tag. */
    public List<Field> tagged(int version) {
        return fields.stream()
                .filter(field -> field.isTagged() && field.versions().contains(version))
                .sorted(Comparator.comparingInt(Field::tag))
                .toList();
    }

    /** The fields this version does not have. */
    public List<Field> absent(int version) {
        return fields.stream()
                .filter(field -> !field.versions().contains(version))
                .toList();
    }
}
