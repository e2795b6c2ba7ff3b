//! Keeps the newest snapshot of a state machine on the disk, as openraft requires of one that lives in memory.

use std::io;

use openraft::storage::RaftStateMachine;
use openraft::{
    Entry, LogId, RaftSnapshotBuilder, RaftTypeConfig, Snapshot, SnapshotMeta, StoredMembership,
};
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};

use super::{Stored, TypeConfig};
use crate::{Disk, failure};

pub(super) type Meta<C> = SnapshotMeta<<C as RaftTypeConfig>::NodeId, <C as RaftTypeConfig>::Node>;

/// A state machine, or its builder of snapshots.
pub(super) struct Durable<T> {
    inner: T,
    disk: Disk,
}

#[expect(clippy::result_large_err, reason = "the error is that of openraft's traits")]
pub(super) async fn restore<C: TypeConfig, M: RaftStateMachine<C>>(
    mut inner: M,
    disk: Disk,
) -> Stored<C, Durable<M>> {
    // A machine that uses the disk itself may be further than its snapshot.
    if let Some((meta, bytes)) = disk.get::<(Meta<C>, Vec<u8>)>("snapshot")
        && inner.applied_state().await?.0 < meta.last_log_id
    {
        let mut data = inner.begin_receiving_snapshot().await?;
        copied(data.write_all(&bytes).await);
        copied(data.shutdown().await);
        inner.install_snapshot(&meta, data).await?;
    }
    Ok(Durable { inner, disk })
}

async fn save<C: TypeConfig>(disk: &Disk, meta: &Meta<C>, data: &mut C::SnapshotData) {
    let position = copied(data.stream_position().await);
    let mut bytes = Vec::new();
    copied(data.rewind().await);
    copied(data.read_to_end(&mut bytes).await);
    copied(data.seek(io::SeekFrom::Start(position)).await);
    // A slow builder can end after a newer snapshot was installed.
    if disk
        .get::<(Meta<C>, Vec<u8>)>("snapshot")
        .is_none_or(|(saved, _)| saved.last_log_id < meta.last_log_id)
    {
        disk.set("snapshot", &(meta, bytes));
    }
}

fn copied<T>(result: io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        failure::stop(format!("the kit cannot copy the data of a snapshot: {error}"))
    })
}

impl<C: TypeConfig, B: RaftSnapshotBuilder<C>> RaftSnapshotBuilder<C> for Durable<B> {
    async fn build_snapshot(&mut self) -> Stored<C, Snapshot<C>> {
        let mut built = self.inner.build_snapshot().await?;
        save::<C>(&self.disk, &built.meta, &mut built.snapshot).await;
        Ok(built)
    }
}

impl<C: TypeConfig, M: RaftStateMachine<C>> RaftStateMachine<C> for Durable<M> {
    type SnapshotBuilder = Durable<M::SnapshotBuilder>;

    async fn applied_state(
        &mut self,
    ) -> Stored<C, (Option<LogId<C::NodeId>>, StoredMembership<C::NodeId, C::Node>)> {
        self.inner.applied_state().await
    }

    async fn apply<I: IntoIterator<Item = Entry<C>, IntoIter: Send> + Send>(
        &mut self,
        entries: I,
    ) -> Stored<C, Vec<C::R>> {
        self.inner.apply(entries).await
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        Durable { inner: self.inner.get_snapshot_builder().await, disk: self.disk.clone() }
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<C, Box<C::SnapshotData>> {
        self.inner.begin_receiving_snapshot().await
    }

    async fn install_snapshot(
        &mut self,
        meta: &Meta<C>,
        mut data: Box<C::SnapshotData>,
    ) -> Stored<C, ()> {
        save::<C>(&self.disk, meta, &mut data).await;
        self.inner.install_snapshot(meta, data).await
    }

    async fn get_current_snapshot(&mut self) -> Stored<C, Option<Snapshot<C>>> {
        self.inner.get_current_snapshot().await
    }
}
