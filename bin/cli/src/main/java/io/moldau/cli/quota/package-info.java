/** {@code moldau quota}: lists, sets and deletes the quotas of users, client ids and IP addresses. */
@NullMarked
package io.moldau.cli.quota;

import org.jspecify.annotations.NullMarked;
