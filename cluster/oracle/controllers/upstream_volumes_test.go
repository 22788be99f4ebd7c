package controllers

import (
	"context"
	"time"

	csitranslation "k8s.io/csi-translation-lib"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/volume/attachdetach"
	"k8s.io/kubernetes/pkg/controller/volume/ephemeral"
	"k8s.io/kubernetes/pkg/controller/volume/expand"
	"k8s.io/kubernetes/pkg/controller/volume/persistentvolume"
	"k8s.io/kubernetes/pkg/controller/volume/pvcprotection"
	"k8s.io/kubernetes/pkg/controller/volume/pvprotection"
	"k8s.io/kubernetes/pkg/volume/csi"
	"k8s.io/kubernetes/pkg/volume/csimigration"
)

// Of upstream's volume plugins only CSI is there: the others need a real network or disk.

func newPersistentVolumeBinderController(ctx context.Context, m *upstreamManager) (func(), error) {
	core := m.typed.Core().V1()
	c, err := persistentvolume.NewController(ctx, persistentvolume.ControllerParameters{
		KubeClient: m.client("persistent-volume-binder"), SyncPeriod: 15 * time.Second, EnableDynamicProvisioning: true,
		VolumeInformer: core.PersistentVolumes(), ClaimInformer: core.PersistentVolumeClaims(), ClassInformer: m.typed.Storage().V1().StorageClasses(),
		PodInformer: core.Pods(), NodeInformer: core.Nodes(),
	})
	return func() { c.Run(ctx) }, err
}

func newAttachDetachController(ctx context.Context, m *upstreamManager) (func(), error) {
	core, storage := m.typed.Core().V1(), m.typed.Storage().V1()
	c, err := attachdetach.NewAttachDetachController(ctx, m.client("attachdetach-controller"), core.Pods(), core.Nodes(), core.PersistentVolumeClaims(),
		core.PersistentVolumes(), storage.CSINodes(), storage.CSIDrivers(), storage.VolumeAttachments(), csi.ProbeVolumePlugins(), nil,
		false, time.Minute, false, attachdetach.DefaultTimerConfig)
	return func() { c.Run(ctx) }, err
}

func newExpanderController(ctx context.Context, m *upstreamManager) (func(), error) {
	translator := csitranslation.New()
	c, err := expand.NewExpandController(ctx, m.client("expand-controller"), m.typed.Core().V1().PersistentVolumeClaims(), nil, translator,
		csimigration.NewPluginManager(translator))
	return func() { c.Run(ctx) }, err
}

func newClaimProtectionController(ctx context.Context, m *upstreamManager) (func(), error) {
	core := m.typed.Core().V1()
	c, err := pvcprotection.NewPVCProtectionController(klog.FromContext(ctx), core.PersistentVolumeClaims(), core.Pods(), m.client("pvc-protection-controller"))
	return func() { c.Run(ctx, 1) }, err
}

func newVolumeProtectionController(ctx context.Context, m *upstreamManager) (func(), error) {
	c, err := pvprotection.NewPVProtectionController(klog.FromContext(ctx), m.typed.Core().V1().PersistentVolumes(),
		m.client("pv-protection-controller"))
	return func() { c.Run(ctx, 1) }, err
}

func newEphemeralVolumeController(ctx context.Context, m *upstreamManager) (func(), error) {
	core := m.typed.Core().V1()
	c, err := ephemeral.NewController(ctx, m.client("ephemeral-volume-controller"), core.Pods(), core.PersistentVolumeClaims())
	return func() { c.Run(ctx, 5) }, err
}
