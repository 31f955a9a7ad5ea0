/**
 * The metadata store without ZooKeeper: a Raft log among the brokers. {@link io.moldau.controller.store.raft.Quorum} is
 * one broker's part in it. Every broker applies the committed commands to its own copy of the tree, and answers reads
 * and runs watches from that copy; voters also hold the log. The engine, the disk and the network are ports.
 */
@NullMarked
package io.moldau.controller.store.raft;

import org.jspecify.annotations.NullMarked;
