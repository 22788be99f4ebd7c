// Package causes groups the packages that explain a failure. Package origins follows it back through the record of its run, suspects
// proposes what may have caused it, experiments runs the scenario again without each suspect, and explain adds the results to the findings.
package causes
