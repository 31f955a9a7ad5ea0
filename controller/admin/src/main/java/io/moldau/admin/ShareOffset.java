package io.moldau.admin;

import org.jspecify.annotations.Nullable;

/**
 * How far a share group has come in one partition.
 *
 * @param startOffset the group is done with every record below it
 * @param lag the records from there on that it is not done with (KIP-1226); null if the broker does not know
 */
public record ShareOffset(long startOffset, @Nullable Long lag) {}
