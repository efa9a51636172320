export const restoreTexts: Readonly<Record<string, string>> = {
  'moved {0} to {1}': '{0} 파일을 {1} 폴더로 옮겼습니다',
  'rows lost since the backup: {0}': '백업 이후 유실된 행: {0}',
  'set the holds and pauses since then again; the agent will not undo its changes since then':
    '그 이후의 보류와 일시 정지는 다시 설정하세요. 그 이후에 에이전트가 바꾼 것은 자동으로 되돌리지 않습니다',
  'set damaged files aside first, and say how many rows are lost':
    '손상된 파일을 먼저 따로 옮기고 유실된 행 수를 알려 줍니다',
  'the file of the learned models is damaged': '학습한 모델 파일이 손상되었습니다',
  'move models.db away, or add --replace-damaged to store restore; models are learned again':
    'models.db를 다른 곳으로 옮기거나 store restore에 --replace-damaged를 붙이세요. 모델은 다시 학습됩니다',
};
