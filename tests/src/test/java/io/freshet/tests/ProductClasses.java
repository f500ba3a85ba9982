// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.jspecify.annotations.NullMarked;

/** The classes that ship. Importing them is slow, so the tests of a JVM share the result. */
@NullMarked
final class ProductClasses {
    static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("/io/freshet/tests/"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("/io/freshet/table/")) // an alias for a released name
            .importPackages("io.freshet");

    private ProductClasses() {}
}
