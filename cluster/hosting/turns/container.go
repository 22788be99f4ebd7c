package turns

// Server is the API's address in a guest's configuration. No name server resolves it.
const Server = "https://" + ServerName

// ServerName is the host of Server.
const ServerName = "kubernetes.fauxkube.invalid"

// FolderVariable is the environment variable with the path of a child process's private folder, whose name begins with FolderPrefix.
const (
	FolderVariable = "FAUXKUBE_CONTAINER"
	FolderPrefix   = "fauxkube-container-"
)

// RootFolder is the part of the private folder that stands for the root of the container's file system.
const RootFolder = "root"

// AddressVariable is the environment variable with the IP address of a built program's pod.
const AddressVariable = "FAUXKUBE_POD_IP"

// MountsVariable is the environment variable with a line for each mount of a built program: a mode, a space and the path.
const MountsVariable = "FAUXKUBE_MOUNTS"

// The modes in MountsVariable.
const (
	MountReadOnly = "ro"
	MountWritable = "rw"
)

// VolumeData is the folder in a mounted volume in which the Start of a built program has the files that Remount can replace.
const VolumeData = "..data"

// Cause says how a connection has failed.
type Cause uint8

// The causes that client-go tells apart.
const (
	Other       Cause = iota
	Refused           // nothing listens at the port
	Reset             // the other end has closed the connection
	Lost              // a ping of HTTP/2 got no answer
	Unreachable       // an attempt to connect got no answer
	TimedOut          // a request got no answer
)
