/**
 * {@code moldau txn}: one class per verb, each of which uses {@link io.moldau.admin.TransactionAdmin}. Aborting in a
 * single partition is only for hanging transactions, which no coordinator knows any more.
 */
@NullMarked
package io.moldau.cli.txn;

import org.jspecify.annotations.NullMarked;
