// Package observe groups the packages that record what happens in a run. They decide nothing: judges and reports read them.
package observe
