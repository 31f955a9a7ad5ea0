/** The commands that list, add and remove ACLs, and that explain what they allow. */
@NullMarked
package io.moldau.cli.acl;

import org.jspecify.annotations.NullMarked;
