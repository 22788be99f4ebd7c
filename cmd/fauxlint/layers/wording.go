package layers

import "slices"

// valuePackages are the packages of reports that show no result. They import only each other.
var valuePackages = []string{
	"reports", "reports/catalogue", "reports/figures", "reports/internal/codes", "reports/known", "reports/layout", "reports/statistics",
	"reports/units",
}

// commandFolders are the folders of scenarios that show results. The tests in internal read them.
var commandFolders = []string{"benchmark", "serve", "servetest", "operatortest", "drill", "hunt", "hunttest", "compare", "internal"}

// wordingVerdict says why from may not import a package that shows results, or nothing. It looks at direct imports only. That also rules
// out indirect ones, because commandFolders are the last of folders, and no earlier folder may import them.
func wordingVerdict(from, to string, test bool) string {
	showsResults := top(to) == "reports" && !slices.Contains(valuePackages, to)
	makesValues := slices.Contains(valuePackages, from) || top(from) == "scenarios" && !slices.Contains(commandFolders, folderOf(from))
	if showsResults && makesValues && !test {
		return "only commands and results import the wording, so that a changed sentence does not recompile what runs a scenario"
	}
	return ""
}
