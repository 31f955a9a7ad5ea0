/**
 * This broker's view of its cluster. {@link io.moldau.broker.metadata.MetadataCache} holds the metadata received from
 * the controller, {@link io.moldau.broker.metadata.StoredConfigs} the settings stored in ZooKeeper; {@link
 * io.moldau.broker.metadata.CurrentBrokerConfig} and {@link io.moldau.broker.metadata.TopicConfigs} derive the
 * configurations in force from them. Each holds one volatile reference to an immutable image. One loop writes it, where
 * the controller's requests or the store's notifications arrive; any thread reads it and always sees a consistent
 * image.
 */
@NullMarked
package io.moldau.broker.metadata;

import org.jspecify.annotations.NullMarked;
