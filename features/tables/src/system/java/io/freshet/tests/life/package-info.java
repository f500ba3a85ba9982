// SPDX-License-Identifier: Apache-2.0
/**
 * Random lives of tables, in which PyIceberg's rows are compared with a model. Start with {@link io.freshet.tests.life.TableLife}. Only
 * {@link io.freshet.tests.life.Lake} imports a class of the product, to run its commands.
 */
@NullMarked
package io.freshet.tests.life;

import org.jspecify.annotations.NullMarked;
