package io.moldau.protocol.generator;

import java.util.List;
import java.util.Map;

/**
 * Types of data that contain each other, and so have their versions in common.
 *
 * @param name of their package, below that of the messages
 * @param unions the cases of each union by their kind, the byte before their fields; by the union's name
 */
record Family(String name, List<MessageSchema> records, Map<String, Map<Integer, MessageSchema>> unions) {}
