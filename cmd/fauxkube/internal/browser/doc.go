// Package browser has the test that loads each kind of page in Chromium, at the widths of a laptop and of a telephone, light and dark.
// The built program writes the pages. It is a module of its own, so that users do not depend on the library that drives the browser.
//
// `make check-pages` runs it, and leaves the pages and their screenshots in bin/pages.
package browser
