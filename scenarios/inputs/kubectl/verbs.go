package kubectl

import "github.com/spf13/pflag"

const nodesUsage = "NODE... | -l SELECTOR"

// verbs is the table of subcommands.
func verbs() map[string]*verb {
	all := []*verb{
		{name: "apply", usage: "-f FILE", least: 1, run: runApply, flags: applyFlags},
		{name: "create", usage: "-f FILE | namespace NAME | deployment NAME --image=IMAGE [--replicas=N] [--port=PORT] | job NAME --image=IMAGE [-- COMMAND] | job NAME --from=cronjob/NAME | configmap NAME --from-literal=K=V | secret generic NAME --from-literal=K=V | quota NAME --hard=pods=N,... | serviceaccount NAME | service clusterip|nodeport|loadbalancer|externalname NAME --tcp=PORT[:TARGETPORT]", least: 2, run: runCreate, flags: createFlags},
		{name: "replace", usage: "-f FILE", least: 1, run: runReplace, flags: fileFlags},
		{name: "run", usage: "NAME --image=IMAGE [--restart=Never|OnFailure] [-- ARGUMENT...]", least: 1, run: runRun, flags: runFlags},
		{name: "expose", usage: "TYPE NAME [--port=PORT] [--target-port=PORT] [--type=TYPE] [--name=NAME]", least: 1, run: runExpose, flags: exposeFlags},
		{name: "get", usage: "TYPE[,TYPE...] [NAME...] | TYPE/NAME...", least: 1, run: runGet, flags: getFlags, looks: true},
		{name: "describe", usage: "TYPE[,TYPE...] [NAME | NAME-PREFIX] | TYPE/NAME...", least: 1, run: runDescribe, flags: describeFlags, looks: true},
		{name: "delete", usage: "TYPE NAME...", least: 1, run: runDelete, flags: deleteFlags},
		{name: "scale", usage: "TYPE NAME --replicas=N", least: 1, run: runScale, flags: scaleFlags},
		{name: "autoscale", usage: "TYPE NAME --max=N [--min=N] [--cpu=80%|500m] [--memory=80%|1Gi] [--name=NAME]", least: 1, run: runAutoscale, flags: func(f *pflag.FlagSet, o *options) {
			f.Int32Var(&o.min, "min", -1, "")
			f.Int32Var(&o.max, "max", -1, "")
			f.Int32Var(&o.cpuPercent, "cpu-percent", -1, "")
			f.StringVar(&o.cpu, "cpu", "", "")
			f.StringVar(&o.name, "name", "", "")
			f.StringVar(&o.memory, "memory", "", "")
		}},
		{name: canI, usage: "VERB TYPE[/NAME] [--subresource=NAME] | VERB URL", least: 2, run: runCanI, flags: canIFlags},
		{name: "top", usage: "TYPE [NAME] [-l SELECTOR] [-A]", least: 1, run: runTop, flags: topFlags},
		{name: "set image", usage: "TYPE NAME CONTAINER=IMAGE...", least: 2, run: runSetImage, flags: selectorFlag, isEdit: isEdit},
		{name: "set env", usage: "TYPE NAME KEY=VALUE|KEY-...", least: 2, run: runSetEnv, flags: setFlags, isEdit: isEdit},
		{name: "set resources", usage: "TYPE NAME [--requests=cpu=100m,...] [--limits=memory=1Gi,...]", least: 1, run: runSetResources, flags: func(f *pflag.FlagSet, o *options) {
			setFlags(f, o)
			f.StringToStringVar(&o.requests, "requests", nil, "")
			f.StringToStringVar(&o.limits, "limits", nil, "")
		}},
		{name: "patch", usage: "TYPE NAME -p PATCH [--type=strategic|merge|json]", least: 1, run: runPatch, flags: func(f *pflag.FlagSet, o *options) {
			f.StringVarP(&o.patch, "patch", "p", "", "")
			f.StringVar(&o.patchType, "type", "strategic", "")
			f.StringVar(&o.subresource, "subresource", "", "")
		}},
		{name: "label", usage: "TYPE NAME KEY=VALUE|KEY-...", least: 2, run: runLabel, flags: mapFlags, isEdit: isEdit},
		{name: "annotate", usage: "TYPE NAME KEY=VALUE|KEY-...", least: 2, run: runAnnotate, flags: mapFlags, isEdit: isEdit},
		{name: "taint", usage: "TYPE NAME KEY=VALUE:EFFECT|KEY-...", least: 2, run: runTaint, flags: taintFlags, isEdit: isTaint},
		{name: "cordon", usage: nodesUsage, least: 1, run: func(e *execution) error { return runCordon(e, true) }, flags: selectorFlag},
		{name: "uncordon", usage: nodesUsage, least: 1, run: func(e *execution) error { return runCordon(e, false) }, flags: selectorFlag},
		{name: "drain", usage: nodesUsage, least: 1, run: runDrain, flags: drainFlags},
		{name: "evict", usage: "POD...", least: 1, run: runEvict, flags: func(f *pflag.FlagSet, o *options) {
			f.Int64Var(&o.gracePeriod, "grace-period", -1, "")
		}},
		{name: "debug", usage: "POD --image=IMAGE [--target=CONTAINER] [-- COMMAND]", least: 1, run: runDebug, flags: debugFlags},
		{name: "rollout restart", usage: "TYPE [NAME | -l SELECTOR]", least: 1, run: runRestart, flags: rolloutFlags},
		{name: "rollout history", usage: "TYPE [NAME | -l SELECTOR]", least: 1, run: runHistory, flags: rolloutFlags},
		{name: "rollout undo", usage: "TYPE [NAME | -l SELECTOR]", least: 1, run: runUndo, flags: func(f *pflag.FlagSet, o *options) {
			rolloutFlags(f, o)
			f.Int64Var(&o.toRevision, "to-revision", 0, "")
		}},
		{name: "rollout pause", usage: "TYPE [NAME | -l SELECTOR]", least: 1, run: func(e *execution) error { return runPause(e, true) }, flags: rolloutFlags},
		{name: "rollout resume", usage: "TYPE [NAME | -l SELECTOR]", least: 1, run: func(e *execution) error { return runPause(e, false) }, flags: rolloutFlags},
		{name: "rollout status", usage: "TYPE [NAME | -l SELECTOR]", least: 1, run: runStatus, flags: func(f *pflag.FlagSet, o *options) {
			rolloutFlags(f, o)
			f.DurationVar(&o.timeout, "timeout", 0, "")
		}},
		{name: "wait", usage: "TYPE NAME --for=condition=NAME|create|delete|jsonpath=EXPRESSION=VALUE", least: 1, run: runWait, flags: func(f *pflag.FlagSet, o *options) {
			selectionFlags(f, o)
			f.StringArrayVar(&o.conditions, "for", nil, "")
			f.DurationVar(&o.timeout, "timeout", defaultWait, "")
		}},
	}
	byName := make(map[string]*verb, len(all))
	for _, v := range all {
		byName[v.name] = v
	}
	return byName
}

func selectorFlag(f *pflag.FlagSet, o *options) {
	f.StringVarP(&o.selector, "selector", "l", "", "")
	f.BoolVar(&o.all, "all", false, "")
	o.takesAll = true
}

// selectionFlags are for the verbs that also select by fields and across namespaces.
func selectionFlags(f *pflag.FlagSet, o *options) {
	selectorFlag(f, o)
	f.StringVar(&o.fieldSelector, "field-selector", "", "")
	f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "")
}

// rolloutFlags has no --all, like kubectl's rollout commands: a type without a name means all of its objects in the namespace.
func rolloutFlags(f *pflag.FlagSet, o *options) {
	f.StringVarP(&o.selector, "selector", "l", "", "")
	o.all = true
}

func lookFlags(f *pflag.FlagSet, o *options) {
	f.StringVarP(&o.selector, "selector", "l", "", "show only objects with these `LABELS`, such as app=web,tier!=cache")
	f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "show objects of all namespaces")
}

func topFlags(f *pflag.FlagSet, o *options) {
	lookFlags(f, o)
	f.StringVar(&o.fieldSelector, "field-selector", "", "show only objects with these `FIELDS`, such as status.phase=Running")
}

func getFlags(f *pflag.FlagSet, o *options) {
	topFlags(f, o)
	f.StringVarP(&o.output, "output", "o", "", "`FORMAT`: wide, yaml, json, name, jsonpath={...} or custom-columns=HEADER:PATH,...")
	f.BoolVar(&o.showLabels, "show-labels", false, "print all labels in a last column")
	f.StringSliceVarP(&o.labelColumns, "label-columns", "L", nil, "add a column for each of these `LABELS`")
	f.BoolVar(&o.showManagedFields, "show-managed-fields", false, "keep managedFields in yaml and json")
	f.BoolVar(&o.noHeaders, "no-headers", false, "leave out the headings")
	f.StringVar(&o.sortBy, "sort-by", "", "`PATH` of the field by which objects are sorted, e.g. .metadata.creationTimestamp")
	f.BoolVar(&o.ignoreNotFound, "ignore-not-found", false, "treat a missing object as success")
}

func describeFlags(f *pflag.FlagSet, o *options) {
	lookFlags(f, o)
	f.BoolVar(&o.showEvents, "show-events", true, "print each object's Events; without this flag, they are printed only for a single object")
	o.eventsAsked = func() bool { return f.Changed("show-events") }
}

func fileFlags(f *pflag.FlagSet, o *options) {
	f.StringSliceVarP(&o.files, "filename", "f", nil, "")
	f.BoolVarP(&o.recursive, "recursive", "R", false, "")
	f.StringVarP(&o.kustomization, "kustomize", "k", "", "")
}

func applyFlags(f *pflag.FlagSet, o *options) {
	fileFlags(f, o)
	f.BoolVar(&o.serverSide, "server-side", false, "")
	f.BoolVar(&o.forceConflicts, "force-conflicts", false, "")
	f.StringVar(&o.dryRun, "dry-run", "", "")
	f.Lookup("dry-run").NoOptDefVal = "client"
	f.StringVar(&o.subresource, "subresource", "", "")
}

func createFlags(f *pflag.FlagSet, o *options) {
	fileFlags(f, o)
	f.StringSliceVar(&o.images, "image", nil, "")
	f.StringArrayVar(&o.literals, "from-literal", nil, "")
	f.IntVar(&o.replicas, "replicas", 1, "")
	f.StringSliceVar(&o.tcp, "tcp", nil, "")
	f.StringVar(&o.clusterIP, "clusterip", "", "")
	f.StringVar(&o.externalName, "external-name", "", "")
	f.StringVar(&o.from, "from", "", "")
	f.Int32Var(&o.containerPort, "port", -1, "")
	f.StringToStringVar(&o.hard, "hard", nil, "")
}

func deleteFlags(f *pflag.FlagSet, o *options) {
	selectionFlags(f, o)
	fileFlags(f, o)
	f.BoolVar(&o.force, "force", false, "")
	f.Int64Var(&o.gracePeriod, "grace-period", -1, "")
	f.BoolVar(&o.wait, "wait", true, "")
	f.DurationVar(&o.timeout, "timeout", 0, "")
	f.BoolVar(&o.ignoreNotFound, "ignore-not-found", false, "")
	f.StringVar(&o.cascade, "cascade", "background", "")
}

func scaleFlags(f *pflag.FlagSet, o *options) {
	selectorFlag(f, o)
	f.IntVar(&o.replicas, "replicas", -1, "")
	f.IntVar(&o.currentReplicas, "current-replicas", -1, "")
}

func mapFlags(f *pflag.FlagSet, o *options) {
	selectionFlags(f, o)
	f.BoolVar(&o.overwrite, "overwrite", false, "")
}

func taintFlags(f *pflag.FlagSet, o *options) {
	selectorFlag(f, o)
	f.BoolVar(&o.overwrite, "overwrite", false, "")
}

func drainFlags(f *pflag.FlagSet, o *options) {
	selectorFlag(f, o)
	f.BoolVar(&o.ignoreDaemonSet, "ignore-daemonsets", false, "")
	f.BoolVar(&o.deleteEmptyDir, "delete-emptydir-data", false, "")
	f.BoolVar(&o.disableEviction, "disable-eviction", false, "")
	f.BoolVar(&o.force, "force", false, "")
	f.Int64Var(&o.gracePeriod, "grace-period", -1, "")
	f.DurationVar(&o.timeout, "timeout", 0, "")
}
