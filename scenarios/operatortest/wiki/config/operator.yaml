apiVersion: v1
kind: Namespace
metadata: {name: gateway}
---
apiVersion: v1
kind: Namespace
metadata: {name: wiki-system}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: wiki-operator, namespace: wiki-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: wiki-operator}
rules:
- {apiGroups: [example.com], resources: [wikis], verbs: [list, watch]}
- {apiGroups: [example.com], resources: [wikis/status, wikis/finalizers], verbs: [update]}
- {apiGroups: [""], resources: [configmaps], verbs: [list, watch, create, delete]}
- {apiGroups: [apps], resources: [deployments], verbs: [list, watch, create]}
- {apiGroups: [batch], resources: [jobs], verbs: [list, watch, create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: wiki-operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: wiki-operator}
subjects: [{kind: ServiceAccount, name: wiki-operator, namespace: wiki-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: leader-election, namespace: wiki-system}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: leader-election, namespace: wiki-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: leader-election}
subjects: [{kind: ServiceAccount, name: wiki-operator, namespace: wiki-system}]
---
apiVersion: v1
kind: Service
metadata: {name: wiki-operator, namespace: wiki-system}
spec:
  selector: {app: wiki-operator}
  ports: [{port: 443, targetPort: 9443}]
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: self-signed, namespace: wiki-system}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: webhook, namespace: wiki-system}
spec:
  dnsNames: [wiki-operator.wiki-system.svc]
  issuerRef: {name: self-signed}
  secretName: webhook-certificate
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: wiki-operator, namespace: wiki-system}
spec:
  selector: {matchLabels: {app: wiki-operator}}
  template:
    metadata: {labels: {app: wiki-operator}}
    spec:
      serviceAccountName: wiki-operator
      containers:
      - name: manager
        image: registry.example.com/wiki-operator:1
        args: [--leader-elect]
        ports: [{containerPort: 9443}, {containerPort: 8081}]
        readinessProbe: {httpGet: {path: /readyz, port: 8081}}
        volumeMounts: [{name: certificate, mountPath: /tmp/k8s-webhook-server/serving-certs}]
      volumes: [{name: certificate, secret: {secretName: webhook-certificate}}]
