// Package screens tests the wording and layout of results. It has only tests, which render stored results and run no simulation, so a
// change of the model does not break them. The scripts of package cli check the codes and numbers of real runs.
//
// testdata/results has what the release cc1bcd9c wrote with --json for the inputs of the scripts golden-*.txtar, without indentation.
// These files need not follow the model. testdata/NAME.txt is the expected screen, which `make generate` writes.
//
// To add a screen, compress a small result with gzip -9n, add a row to the table in screens_test.go, and run `make generate`.
package screens
